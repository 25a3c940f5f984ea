/**
 * The entry point of the specification marks its caches for the test of purity. A test that imports single files must
 * not depend on whether an earlier test of its process has imported that entry point.
 */
import '../spec/index.ts';
