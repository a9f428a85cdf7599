---
galaxy_info:
  author: the cluster maintainers
  description: Formats empty block devices, mounts them, and binds services to them
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
