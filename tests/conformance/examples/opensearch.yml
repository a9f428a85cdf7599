# One node of OpenSearch, which two receivers fill.
# Services: opensearch
# Software: conda-forge's OpenSearch; only one node was tested, and Dashboards only as a stand-in
# Needs: micromamba
name: c-opensearch
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.207.0/24}

nodes:
  n[1:3]: {}

logs:
  nodes: [n1, n2]
  search: {nodes: [n3], memory: 384m}

monitoring: {nodes: [n1], interval: 5s}
