"""Run Hadoop: HDFS with two NameNodes, and YARN with two ResourceManagers."""
