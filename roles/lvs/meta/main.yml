---
galaxy_info:
  author: the cluster maintainers
  description: Runs a director of Linux Virtual Server
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
