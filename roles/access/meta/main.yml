---
galaxy_info:
  role_name: access
  namespace: cluster
  author: the cluster maintainers
  description: Manages operator accounts and their privileges
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
