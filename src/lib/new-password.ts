import { randomBytes } from 'node:crypto';

/** A random password. It is a function, so that printing an object with it does not reveal the password. */
export function newPassword(): () => string {
  const password = randomBytes(18).toString('base64url');
  return () => password;
}
