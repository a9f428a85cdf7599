"""Programs for a database or a share with two sites. The role `sites` installs them.

All nodes of both sites run the same service. So does the witness, an additional node without data. The nodes
exchange a record that names the active site, which is the site that accepts writes. Each node then brings its
database server or GlusterFS brick in line with that record. docs/adr/0051 gives the reasons.
"""
