---
spark:
  - {set: {spark.history.directory: /srv/spark/events}, asks: spark.history.directory}
  - {set: {spark.history.keep: 1d}, asks: spark.history.keep}
  - {set: {spark.masters: [n3]}, asks: spark.masters}
  - {set: {spark.masters: [n1]}, remove: [spark.coordination], asks: spark.coordination}
  - {set: {spark.uid: 186}, asks: spark.uid}
  - {remove: [spark], asks: spark}
