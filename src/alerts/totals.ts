import { isNegated } from './conditions.ts';
import { type Node, nodes, parse, selectorsIn } from './promql.ts';

/** The totals of `etcd_debugging` are mostly gauges, like those of what is under way. */
const counter =
  /^(?:etcd|grpc)_(?:\w+_(?:sum|count|bucket)|(?!debugging|\w+_(?:in_progress|inflights)_)\w+_total)\b/;

/** Their result does not depend on how much was counted long ago. */
const forgets =
  /^(?:Sub|I?[Rr]ate|Increase|I?[Dd]elta|Deriv|Changes|Resets|Absent\w*|Present\w*|Count\w*|Group|Timestamp)$/;
/** They pass on the value of their left side, unless they have `bool`. */
const filters = /^(?:And|Unless|Gtr|Gte|Lss|Lte|Eql|Neq)$/;
const weighs = /^(?:Mul|Div|HistogramQuantile|HistogramFraction)$/;

/** Whether a quantile, mean or share is taken of all that etcd has counted since its start. */
export const weighsTotals = (expr: string): boolean => countersIn(expr).some(isWeighed);

/** Whether a rule needs a counter to be below a number, which it is only for some time after a start. */
export const limitsTotals = (expr: string): boolean => countersIn(expr).some(mustBeSmall);

const countersIn = (expr: string): Node[] =>
  nodes(parse(expr)).filter(
    (node) => node.name === 'VectorSelector' && counter.test(expr.slice(node.from, node.to)),
  );

function mustBeSmall({ parent, from }: Node): boolean {
  if (parent === null) return false;
  const [operation, isLeft] = [operationOf(parent), from === parent.from];
  if (forgets.test(operation) || weighs.test(operation)) return false;
  if (!/^(?:Gtr|Gte|Lss|Lte|Eql|Neq)$/.test(operation))
    return (isLeft || !filters.test(operation)) && mustBeSmall(parent);
  const other = isLeft ? parent.lastChild : parent.firstChild;
  if (other === null || selectorsIn(other).length > 0 || parent.getChild('BoolModifier'))
    return false;
  const isBelow = (isLeft ? /^(?:Lss|Lte|Eql)$/ : /^(?:Gtr|Gte|Eql)$/).test(operation);
  return isBelow !== isNegated(parent);
}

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
