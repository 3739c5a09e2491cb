targets: !include other.yml
