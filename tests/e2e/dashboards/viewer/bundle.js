// Bundles the viewer and its libraries for the browser: NODE_PATH=MODULES node bundle.js FOLDER
const { build } = require("esbuild");
const { overrides } = require("./package.json");

const UNUSED = new RegExp(`^(${Object.keys(overrides).join("|")})(/|$)`);

/** The libraries import names that only other versions of their dependencies have. That is an error in an ES module, but not in CommonJS. */
const asCommonJs = {
  name: "as CommonJS",
  setup(bundler) {
    bundler.onResolve({ filter: UNUSED }, () => ({ path: require.resolve("./unused") }));
    bundler.onResolve({ filter: /^@grafana\// }, ({ path, kind, resolveDir }) =>
      kind === "require-call" ? undefined : bundler.resolve(path, { kind: "require-call", resolveDir }));
  },
};

build({
  entryPoints: [`${__dirname}/main.jsx`],
  outdir: process.argv[2],
  nodePaths: [process.env.NODE_PATH],
  bundle: true,
  jsx: "automatic",
  logLevel: "error",
  define: { global: "window", "process.env.NODE_ENV": '"production"' },
  loader: { ".png": "empty", ".svg": "empty" },
  plugins: [asCommonJs],
}).catch(() => process.exit(1));
