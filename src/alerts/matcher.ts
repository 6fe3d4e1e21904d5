/** A condition on a label in a selector. */
export interface Matcher {
  readonly metric: string;
  readonly label: string;
  /** `=`, `!=`, `=~` or `!~` */
  readonly operator: string;
  readonly value: string;
}

export const matcherText = ({ label, operator, value }: Matcher): string =>
  `${label}${operator}${JSON.stringify(value)}`;

export function accepts({ operator, value }: Matcher, text: string): boolean {
  // JavaScript would read these as something else.
  if (operator.endsWith('~') && /\[:\^?[a-z]+:\]|\\[AzpPQ]/.test(value)) return true;
  // It does not know `(?i)` either.
  const source = `^(?:${value.replace('(?i)', '')})$`;
  try {
    const isEqual = operator.endsWith('~')
      ? new RegExp(source, value.includes('(?i)') ? 'i' : '').test(text)
      : value === text;
    return isEqual !== operator.startsWith('!');
  } catch {
    // Prometheus knows the pattern, or refuses the file.
    return true;
  }
}

/** Whether a series with at least these labels may satisfy the conditions. */
export const maySelect = (
  matchers: readonly Matcher[],
  labels: Readonly<Record<string, string>>,
): boolean =>
  matchers.every((each) => !(each.label in labels) || accepts(each, labels[each.label] ?? ''));
