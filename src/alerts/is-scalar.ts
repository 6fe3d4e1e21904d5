import { type Node, parse } from './promql.ts';

/** Whether an expression returns a number, and no series. */
export const isScalar = (expr: string): boolean => returnsScalar(parse(expr));

function returnsScalar(node: Node | null): boolean {
  switch (node?.name) {
    case 'PromQL':
    case 'ParenExpr':
    case 'UnaryExpr':
    case 'BinaryExpr':
      return node.getChildren('Expr').every(returnsScalar);
    case 'FunctionCall':
      return ['Scalar', 'Time', 'Pi'].includes(node.firstChild?.firstChild?.name ?? '');
    default:
      return node?.name === 'NumberDurationLiteral';
  }
}
