---
__corosync_program: /usr/local/lib/cluster/pacemaker
