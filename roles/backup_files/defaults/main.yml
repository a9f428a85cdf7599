---
backup_files_address: "{{ ansible_facts['default_ipv4']['address'] }}"
backup_files_port: 9202
# The backup nodes that may read the files, identified by the names in their certificates.
backup_files_askers: []
# The directory with the node's certificate and key, and the path of the CA certificate. The role `certificates` creates both.
backup_files_certificate: /etc/cluster/certificates/backup
backup_files_authority: /etc/cluster/certificates/ca.pem
# The paths of each file set, for example {web: [/srv/www]}.
backup_files_sets: {}
# The patterns of files that a set leaves out, for example {web: ["*/cache"]}.
backup_files_excludes: {}
# Some sets back up a service, such as etcd, with snapshots. This maps the name of each such set to the cluster_node module that
# creates and restores the snapshots.
backup_files_programs: {}
# The mount point of each set that is in a shared or moving file system, for example {web: /srv/web}.
backup_files_mounts: {}
# Mount points whose backup is decided elsewhere. Any other mount below a set's paths makes its backup fail.
backup_files_other_mounts: []
# The commands that make and remove a snapshot of a set's directory, for example {web: {create: ..., remove: ..., path: ...}}.
backup_files_views: {}
# The program of each set that consists of objects, for example {media: {program: ceph.objects, arguments: [media]}}.
backup_files_objects: {}
