---
opensearch:
  - set:
      logs.search.version: 3.4.0
      logs.search.source: https://opensearch.invalid/old.tar.gz
      logs.search.checksum: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    refuses: would refuse to start
