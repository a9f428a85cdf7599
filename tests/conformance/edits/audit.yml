---
engines:
  - {set: {audit.collectors: [n3]}, asks: audit.collectors}
