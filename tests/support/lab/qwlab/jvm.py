"""How the lab runs Java servers."""

# These servers live for a minute and mostly start up: no optimising compiler, no GC threads, no verification of their classes.
FLAGS = [
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:-UsePerfData",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote",
    "-Djava.awt.headless=true",
]
