---
galaxy_info:
  author: the cluster maintainers
  description: Runs OpenSearch for the index of the logs
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
