// Keeps a panel readable and cheap in a large installation, by selecting only its worst series.

/** The entries of a list. */
export const LIST_LENGTH = 5;
/** The rows of a table, or the cells of a matrix. */
export const TABLE_SIZE = 100;

/** Whether the expression is a result of least(), which is for values that are bad when they are low. */
export const lowIsBad = (expression: string): boolean => /^(label_replace\()*min by /.test(expression);

/** Keeps the series of `expression` that `top` selects from `rank`, which must start with an aggregation that has `by`. */
export function selectedBy(expression: string, rank: string, top: (rank: string) => string): string {
  const labels = /^\w+ by \(([^)]*)\)/.exec(rank);
  if (!labels) throw new Error(`a rank must start with an aggregation that has "by": ${rank}`);
  return `(${expression}) and on (${labels[1]}) ${top(rank)}`;
}

/** One choice for the whole time range. A plain topk() chooses again at each step, so it returns any number of broken lines. */
const overRange = (aggregation: string, expression: string): string => `${aggregation}_over_time((${expression})[$__range:$__interval] @ end())`;

export const highest = (rank: string): string => `topk($limit, ${overRange("max", rank)})`;
export const lowest = (rank: string): string => `bottomk($limit, ${overRange("min", rank)})`;
/** The series that changed come first, and then those that are above 0. */
export const mostChanged = (rank: string): string => `topk($limit, 1e3 * ${overRange("stddev", rank)} + sgn(${overRange("max", rank)}))`;

/** The worst current values, in order. `rank` replaces the value as the criterion, and is highest for the worst. */
export function worstFew(expression: string, rank?: string): string {
  if (rank) return `sort_desc(${selectedBy(expression, rank, (one) => `topk(${LIST_LENGTH}, ${one})`)})`;
  return lowIsBad(expression) ? `sort(bottomk(${LIST_LENGTH}, ${expression}))` : `sort_desc(topk(${LIST_LENGTH}, ${expression}))`;
}

/** Keeps the worst rows of a matrix, and the worst columns in them. It drops no single cell, so an empty cell never hides a value. */
export function worstCells(expression: string, rank: string, row: string, rows: number, column: string, columns: number): string {
  const inRows = `and on (${row}) topk(${rows}, max by (${row}) (${rank}))`;
  return `(${expression}) ${inRows} and on (${column}) topk(${columns}, max by (${column}) ((${rank}) ${inRows}))`;
}
