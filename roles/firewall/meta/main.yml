---
galaxy_info:
  role_name: firewall
  namespace: cluster
  author: the cluster maintainers
  description: Uses nftables to permit only declared connections
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
