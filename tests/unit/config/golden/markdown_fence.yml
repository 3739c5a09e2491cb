```yaml
targets: []
```
