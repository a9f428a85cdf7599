---
__corosync_program: /usr/local/lib/cluster/pacemaker
__corosync_nss: /usr/local/lib/cluster/corosync-nss
