---
argument_specs:
  main:
    short_description: Stop database servers on a spare node, which can replace a database node
    options:
      spare_databases:
        type: list
        elements: str
        description: Names of the databases in which this node can replace another node.
