---
galaxy_info:
  author: the cluster maintainers
  description: Stops database servers on a spare node, which can replace a database node
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
