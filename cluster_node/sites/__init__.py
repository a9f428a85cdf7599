"""Programs for a database or a share with two sites. The role `sites` installs them.

The witness and all nodes of both sites run the same service. The nodes exchange a record that names the active
site. Each node then brings its own server or brick in line with that record. docs/adr/0051 gives the reasons.
"""
