version: 1
jmsPolicies:
  - pattern: PAYMENTS
    duplicateWindowMs: 600000
