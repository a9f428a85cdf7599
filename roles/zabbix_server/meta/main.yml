---
galaxy_info:
  author: the cluster maintainers
  description: Runs a server and a front end of Zabbix
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
