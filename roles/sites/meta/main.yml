---
galaxy_info:
  author: the cluster maintainers
  description: Lets one site of a database or share take the writes, and the other follow it
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
