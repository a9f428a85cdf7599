---
galaxy_info:
  author: the cluster maintainers
  description: Tells load balancers how busy a server is
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
