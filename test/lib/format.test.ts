import { describe, expect, test } from 'vitest';
import { bytes, count, instant, moment, quantity, sentenceCase } from '../../src/lib/format.ts';

describe('format', () => {
  test('groups thousands independent of the locale', () => {
    expect(count(1_234_567.891)).toBe('1,234,567.89');
  });

  test('keeps the case of a member at the start of a sentence', () => {
    expect(sentenceCase('etcd-1 is full')).toBe('etcd-1 is full');
    expect(sentenceCase("etcd-a's disk is full", [{ name: 'etcd-a' }])).toMatch(/^etcd-a/);
    expect(sentenceCase('all is well', [{ name: 'a' }, { name: '' }])).toBe('All is well');
  });

  test('formats quantities with their units', () => {
    expect(bytes(1_572_864)).toBe('1.5 MiB');
    expect(quantity(12.5, 'percent')).toBe('12.5%');
    expect(quantity(1500, 'per-second')).toBe('1,500/s');
  });

  test('formats times within the run and absolute times', () => {
    expect(moment(12_345.4)).toBe('12.345 s');
    expect(moment(119_970)).toBe('02:00.0');
    expect(moment(3_723_400)).toBe('1:02:03.4');
    expect(instant('2026-01-14T09:30:00.000Z')).toBe('2026-01-14 09:30:00 UTC');
  });
});
