---
galaxy_info:
  author: the cluster maintainers
  description: Exports files as LUNs by iSCSI, with the kernel's target
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
