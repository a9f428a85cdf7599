---
galaxy_info:
  author: the cluster maintainers
  description: Allows writes at one site of a database or share, and replicates them to the other site
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
