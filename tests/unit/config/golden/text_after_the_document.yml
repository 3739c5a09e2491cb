{targets: []}
]
