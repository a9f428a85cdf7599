---
galaxy_info:
  author: the cluster maintainers
  description: Prepares a member of Pacemaker for fencing
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
