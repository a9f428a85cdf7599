"""Programs that run on the nodes. Ansible roles install each program with the modules that it imports."""
