targets: []
---
targets: []
