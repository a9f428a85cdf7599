---
__fencing_folder: /etc/cluster/fencing
__fencing_program: /usr/local/lib/cluster/fencing
__fencing_corosync_drop_in: /etc/systemd/system/corosync.service.d/40-fencing.conf
__fencing_sbd_options: "{{ lookup('cluster.core.platform', 'options_folder') }}/sbd"
__fencing_sbd_drop_in: /etc/systemd/system/sbd.service.d/50-cluster.conf
__fencing_sbd_source: "{{ lookup('cluster.core.program', 'fencing.sbd') }}"
__fencing_softdog: /dev/cluster-softdog
__fencing_mode: "{{ 'look' if ansible_check_mode else 'apply' }}"
__fencing_request: "{{ fencing_sbd | combine({'node': fencing_node, 'members': fencing_members}) }}"
