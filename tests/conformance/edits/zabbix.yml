---
zabbix:
  - set: {databases.main.schemas: [zabbix, other], databases.main.accounts.zabbix.schemas: [other, zabbix]}
    asks: zabbix.server.database
  - {remove: [zabbix], asks: zabbix.server}
