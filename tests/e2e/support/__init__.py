"""Helpers of the end-to-end tests: labs, clients and faults.

Terms used in these tests:

- ledger: test clients that write unique rows and record which writes were acknowledged
- verdict: the result of comparing these records with the rows on the nodes
- doorbell: the health check service of a database node, which responds to /read and /write
- gap: the longest time without a successful request or an acknowledged write
- store: the location of a backup repository, either a directory or an S3 bucket
"""
