---
galaxy_info:
  author: the cluster maintainers
  description: Encrypts connections between nodes with IPsec
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
