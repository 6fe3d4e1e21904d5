import { type Node, nodes, parse } from './promql.ts';

/** The totals of `etcd_debugging` are mostly gauges. */
const counter = /^(?:etcd|grpc)_(?:\w+_(?:sum|count|bucket)|(?!debugging)\w+_total)\b/;

/** Their result does not depend on how much was counted long ago. */
const forgets =
  /^(?:Sub|I?[Rr]ate|Increase|I?[Dd]elta|Deriv|Changes|Resets|Absent\w*|Present\w*|Count\w*|Group|Timestamp)$/;
/** They pass on the value of their left side, unless they have `bool`. */
const filters = /^(?:And|Unless|Gtr|Gte|Lss|Lte|Eql|Neq)$/;
const weighs = /^(?:Mul|Div|HistogramQuantile|HistogramFraction)$/;

/** Whether a quantile, mean or share is taken of all that etcd has counted since its start. */
export const weighsTotals = (expr: string): boolean =>
  nodes(parse(expr)).some(
    (node) =>
      node.name === 'VectorSelector' &&
      counter.test(expr.slice(node.from, node.to)) &&
      isWeighed(node),
  );

/** The innermost operation of either kind decides. */
function isWeighed({ parent, from }: Node): boolean {
  if (parent === null) return false;
  const operation = operationOf(parent);
  if (filters.test(operation) && (from > parent.from || parent.getChild('BoolModifier')))
    return false;
  return !forgets.test(operation) && (weighs.test(operation) || isWeighed(parent));
}

function operationOf(node: Node): string {
  const call = node.getChild('FunctionIdentifier') ?? node.getChild('AggregateOp');
  const operation = node.name === 'BinaryExpr' ? node.firstChild?.nextSibling : call?.firstChild;
  return operation?.name ?? '';
}
