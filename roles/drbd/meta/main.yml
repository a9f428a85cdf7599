---
galaxy_info:
  author: the cluster maintainers
  description: Replicates disks between two members of Pacemaker with DRBD
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
