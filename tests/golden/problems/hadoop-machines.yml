name: lake
provider: existing
nodes:
  n1: {address: 10.0.0.11}
  n2: {address: 10.0.0.12}
  n3: {address: 10.0.0.13}
hadoop:
  namenodes: [n1, n2]
  journalnodes: [n1, n2, n3]
  datanodes: [n1, n2, n9]
  coordination: keeper
