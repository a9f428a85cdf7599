---
database:
  - {set: {databases.main.schemas: [other], databases.main.accounts.shop.schemas: [other]}, asks: databases.main.schemas.shop, undo: true}
  - set: {databases.main.schemas: [shop, other], databases.main.accounts.shop.schemas: [other]}
    asks: databases.main.accounts.shop.schemas
  - {set: {databases.main.settings.lower_case_table_names: 1}, asks: databases.main.settings.lower_case_table_names}
  - {set: {databases.main.my_cnf: innodb-data-home-dir = /srv}, asks: databases.main.settings.innodb_data_home_dir}
  - {set: {databases.main.mode: replication}, remove: [databases.main.arbiter], refuses: changes from galera to replication}
  - {rename: {databases.main: other}, remove: [applications], refuses: cannot become database `other`, live: true}
  - {remove: [databases, applications, load_balancers, backup], asks: databases.main}
