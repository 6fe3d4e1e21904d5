import { codeOf } from './errors.ts';

export function processExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // The process of another user.
    return codeOf(error) === 'EPERM';
  }
}
