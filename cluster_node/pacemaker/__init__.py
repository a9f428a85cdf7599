"""Configure and observe Pacemaker and Corosync with their own tools."""
