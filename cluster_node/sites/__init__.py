"""Programs for a database or a share with two sites (role sites).

Every node of both sites, and the witness, runs the same service. The nodes exchange a record that names the active
site. Each node then brings its own server or brick in line with that record. docs/adr/0051 gives the reasons.
"""
