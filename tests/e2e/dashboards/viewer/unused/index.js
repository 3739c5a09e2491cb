// Stands in for the packages in `overrides`: editors, maps, lint rules and telemetry, which no dashboard uses.
// They take long to install, and a dependency of slate-react states no licence.
module.exports = {};
