targets: !!seq []
