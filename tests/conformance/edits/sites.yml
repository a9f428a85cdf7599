---
sites:
  - {remove: [databases.main-west], asks: databases.main-west}
  - {set: {databases.main-west.mode: replication}, remove: [databases.main-west.second_site], asks: databases.main-west.second_site}
