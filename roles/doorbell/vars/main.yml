---
__doorbell_service: cluster-doorbell
__doorbell_user: cluster-doorbell
__doorbell_program: /usr/local/lib/cluster/database-doorbell
__doorbell_obsolete_program: /usr/local/lib/cluster/doorbell # earlier versions installed this file; the role removes it
__doorbell_unit: /etc/systemd/system/cluster-doorbell.service
__doorbell_socket: /etc/systemd/system/cluster-doorbell.socket
__doorbell_full_disk_service: cluster-room
__doorbell_full_disk_program: /usr/local/lib/cluster/full-disk
__doorbell_full_disk_unit: /etc/systemd/system/cluster-room.service
__doorbell_has_automatic_failover: "{{ doorbell_mode != 'replication' }}"
