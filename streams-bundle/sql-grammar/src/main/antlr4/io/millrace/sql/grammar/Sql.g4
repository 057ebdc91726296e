/*
 * The subset of PostgreSQL's syntax that Millrace runs, with its own statements for sources, sinks and windows.
 * Every decision can be made in ANTLR's SLL mode. Where two alternatives match, the first one wins.
 */
grammar Sql;

options { caseInsensitive = true; }

@lexer::members {
private boolean skipOver(String text) {
    for (int i = 0; i < text.length(); i++) {
        if (_input.LA(i + 1) != text.charAt(i)) {
            return false;
        }
    }
    _input.seek(_input.index() + text.length());
    return true;
}

/** Comments nest, and a recursive rule would not bound its stack. */
private void finishComment() {
    int depth = 1;
    while (depth > 0 && _input.LA(1) != EOF) {
        if (skipOver("/*")) {
            depth++;
        } else if (skipOver("*/")) {
            depth--;
        } else {
            _input.consume();
        }
    }
    if (depth == 0) {
        skip();
    } else {
        setType(UNTERMINATED);
    }
}

private void finishDollarString() {
    String delimiter = getText();
    while (!skipOver(delimiter)) {
        if (_input.LA(1) == EOF) {
            setType(UNTERMINATED);
            return;
        }
        _input.consume();
    }
}
}

singleStatement : statement EOF ;

singleExpression : expression EOF ;

statement
    : query                                                                                   # queryStatement
    | EXPLAIN objectKind qualifiedName                                                        # explainObject
    | EXPLAIN statement                                                                       # explain
    | CREATE SOURCE ifNotExists? qualifiedName tableElements?
        FROM (TOPIC topic=string | url=string) withOptions?                                   # createSource
    | CREATE TABLE ifNotExists? qualifiedName tableElements (APPEND ONLY)? withOptions?       # createTable
    | CREATE (OR REPLACE)? VIEW qualifiedName nameList? AS query                              # createView
    | CREATE (OR REPLACE)? MATERIALIZED VIEW ifNotExists? qualifiedName nameList? withOptions?
        AS query (EMIT ON WINDOW CLOSE)?                                                      # createMaterializedView
    | CREATE SINK ifNotExists? sink=qualifiedName FROM from=qualifiedName
        INTO (TOPIC topic=string | url=string (TABLE target=qualifiedName)?) withOptions?      # createSink
    | ALTER SOURCE source=qualifiedName
        ( (ADD | REFRESH) TABLE target=qualifiedName
        | DROP TABLE target=qualifiedName (CASCADE | RESTRICT)?
        | SET '(' option (',' option)* ')' )                                                  # alterSource
    | ALTER objectKind (IF EXISTS)? qualifiedName (RENAME TO name | PAUSE | RESUME)           # alter
    | DROP objectKind (IF EXISTS)? qualifiedName (',' qualifiedName)* (CASCADE | RESTRICT)?   # drop
    | CREATE UNIQUE? INDEX CONCURRENTLY? (ifNotExists? index=name)? ON qualifiedName (USING method=name)?
        '(' sortItem (',' sortItem)* ')' (WHERE expression)?                                  # createIndex
    | DROP INDEX CONCURRENTLY? (IF EXISTS)? qualifiedName (',' qualifiedName)*
        (CASCADE | RESTRICT)?                                                                 # dropIndex
    | INSERT INTO qualifiedName (AS name)? nameList? (query | DEFAULT VALUES)
        onConflict? returning?                                                                # insert
    | UPDATE qualifiedName (AS? name)? SET assignment (',' assignment)*
        (WHERE expression)? returning?                                                        # update
    | DELETE FROM qualifiedName (AS? name)? (WHERE expression)? returning?                    # delete
    | TRUNCATE TABLE? qualifiedName                                                           # truncate
    | FLUSH                                                                                   # flush
    | SUBSCRIBE TO? qualifiedName withOptions?                                                # subscribe
    | DESCRIBE qualifiedName                                                                  # describe
    | SHOW (SOURCES | TABLES | MATERIALIZED? VIEWS | SINKS | TOPICS)                          # showObjects
    | SHOW CREATE objectKind qualifiedName                                                    # showCreate
    | SHOW (TIME ZONE | TRANSACTION ISOLATION LEVEL | ALL | qualifiedName)                    # showSetting
    | SET SESSION CHARACTERISTICS AS TRANSACTION transactionMode+                             # setTransaction
    | SET TRANSACTION transactionMode+                                                        # setTransaction
    | SET (SESSION | local=LOCAL)? TIME ZONE (DEFAULT | LOCAL | optionValue)                  # setTimeZone
    | SET (SESSION | local=LOCAL)? qualifiedName (TO | '=')
        (DEFAULT | optionValue (',' optionValue)*)                                            # setSetting
    | (RESET (TIME ZONE | ALL | qualifiedName) | DISCARD ALL)                                 # reset
    | DEALLOCATE PREPARE? (ALL | name)                                                        # deallocate
    | UNLISTEN ('*' | name)                                                                   # unlisten
    | (BEGIN (WORK | TRANSACTION)? | START TRANSACTION) transactionMode*                      # begin
    | (COMMIT | END) (WORK | TRANSACTION)?                                                    # commit
    | (ROLLBACK | ABORT) (WORK | TRANSACTION)? (TO SAVEPOINT? name)?                          # rollback
    | SAVEPOINT name                                                                          # savepoint
    | RELEASE SAVEPOINT? name                                                                 # release
    | PREPARE name ('(' typeName (',' typeName)* ')')? AS statement                           # prepare
    | EXECUTE name ('(' expression (',' expression)* ')')?                                    # execute
    | DECLARE name+ CURSOR ((WITH | WITHOUT) HOLD)? FOR statement                             # declareCursor
    | (FETCH | MOVE) direction=name? (ALL | minus='-'? NUMBER)? (FROM | IN)? cursor=name      # fetchCursor
    | CLOSE (ALL | name)                                                                      # closeCursor
    | COPY (qualifiedName nameList? | '(' statement ')') (TO | FROM) (target=name | string)
        WITH? ('(' copyOption (',' copyOption)* ')' | copyWord*)                              # copy
    ;

objectKind : SOURCE | TABLE | MATERIALIZED? VIEW | SINK ;

ifNotExists : IF NOT EXISTS ;

tableElements : '(' tableElement (',' tableElement)* ')' ;

tableElement
    : (CONSTRAINT name)? PRIMARY KEY nameList   # primaryKey
    | WATERMARK FOR name AS expression          # watermark
    | name typeName columnConstraint*           # columnDefinition
    ;

columnConstraint : NOT? NULL | PRIMARY KEY | DEFAULT value ;

withOptions : WITH '(' option (',' option)* ')' ;

option : (qualifiedName | string) ('=' optionValue)? ;

optionValue : string | ('-' | '+')? NUMBER | label ;

assignment : name '=' expression ;

onConflict
    : ON CONFLICT (nameList | ON CONSTRAINT name)?
        DO (NOTHING | UPDATE SET assignment (',' assignment)* (WHERE expression)?)
    ;

returning : RETURNING selectItem (',' selectItem)* ;

copyOption : label (optionValue | star='*' | nameList)? ;

copyWord : label | string | '*' | ',' ;

transactionMode
    : ','? (ISOLATION LEVEL (READ (COMMITTED | UNCOMMITTED) | REPEATABLE READ | SERIALIZABLE) | READ (ONLY | WRITE))
    ;

// Queries

query : (WITH RECURSIVE? commonTable (',' commonTable)*)? queryTerm orderBy? (limit offset? | offset limit?)? ;

commonTable : name nameList? AS (NOT? MATERIALIZED)? '(' query ')' ;

queryTerm
    : SELECT (ALL | DISTINCT (ON '(' distinctOn=expressions ')')?)? (selectItem (',' selectItem)*)?
        (FROM fromItem (',' fromItem)*)?
        (WHERE where=expression)?
        (GROUP BY groupingItem (',' groupingItem)*)?
        (HAVING having=expression)?
        (WINDOW namedWindow (',' namedWindow)*)?                    # select
    | VALUES '(' expressions ')' (',' '(' expressions ')')*         # values
    | TABLE qualifiedName                                           # tableQuery
    | '(' query ')'                                                 # nestedQuery
    | queryTerm op=INTERSECT (ALL | DISTINCT)? queryTerm            # setOperation
    | queryTerm op=(UNION | EXCEPT) (ALL | DISTINCT)? queryTerm     # setOperation
    ;

selectItem : '*' | expression (AS label | name)? ;

groupingItem
    : (ROLLUP | CUBE) '(' expressions ')'
    | GROUPING SETS '(' groupingItem (',' groupingItem)* ')'
    | '(' ')'
    | expression
    ;

namedWindow : name AS window ;

window : '(' name? (PARTITION BY expressions)? orderBy? frame? ')' ;

frame : unit=(ROWS | RANGE | GROUPS) (BETWEEN frameBound AND frameBound | frameBound) ;

frameBound : UNBOUNDED (PRECEDING | FOLLOWING) | CURRENT ROW | value (PRECEDING | FOLLOWING) ;

orderBy : ORDER BY sortItem (',' sortItem)* ;

sortItem : expression (ASC | DESC)? (NULLS (FIRST | LAST))? ;

limit : LIMIT (ALL | expression) | FETCH (FIRST | NEXT) value? (ROW | ROWS) (ONLY | WITH TIES) ;

offset : OFFSET expression (ROW | ROWS)? ;

fromItem : table join* ;

join
    : CROSS JOIN table
    | NATURAL joinType? JOIN table
    | joinType? JOIN fromItem (ON expression | USING nameList)
    ;

joinType : INNER | (LEFT | RIGHT | FULL) OUTER? ;

table
    : TABLE '(' name '(' TABLE qualifiedName (PARTITION BY (nameList | name))? ','
        DESCRIPTOR '(' time=name ')' ',' expressions ')' ')' alias?           # windowTable
    | LATERAL? qualifiedName '(' arguments? ')' (WITH ORDINALITY)?
        (alias | recordAlias)?                                                # functionTable
    | qualifiedName (FOR SYSTEM_TIME AS OF value)? alias?                     # namedTable
    | LATERAL? '(' query ')' alias?                                           # queryTable
    | '(' fromItem ')' alias?                                                 # nestedTable
    ;

alias : AS? name nameList? ;

recordAlias : (AS | AS? range=name) '(' fields+=name typeName (',' fields+=name typeName)* ')' ;

// Expressions, from the lowest precedence to the highest

expressions : expression (',' expression)* ;

arguments : argument (',' argument)* ;

argument : (name ('=>' | ':='))? expression ;

expression : conjunction (OR conjunction)* ;

conjunction : negation (AND negation)* ;

negation : NOT* comparison test* ;

test : IS NOT? (NULL | TRUE | FALSE | UNKNOWN | DISTINCT FROM comparison) | ISNULL | NOTNULL ;

comparison : predicate (op=('=' | '<>' | '!=' | '<' | '<=' | '>' | '>=') (quantified | predicate))? ;

quantified : (ANY | SOME | ALL) '(' (query | expression) ')' ;

predicate
    : value
        ( NOT? BETWEEN SYMMETRIC? value AND value
        | OVERLAPS value
        | NOT? IN '(' (query | expressions) ')'
        | NOT? (LIKE | ILIKE | SIMILAR TO) (quantified | value (ESCAPE value)?)
        )?
    ;

value
    : primary                                    # primaryValue
    | value '[' expression ']'                   # subscript
    | value '[' from=expression? ':' to=expression? ']'  # slice
    | value '::' typeName                        # typeCast
    | op=('+' | '-') value                       # sign
    | value COLLATE qualifiedName                # collate
    | value AT TIME ZONE value                   # atTimeZone
    | value op='^' value                         # arithmetic
    | value op=('*' | '/' | '%') value           # arithmetic
    | value op=('+' | '-') value                 # arithmetic
    | value operator value                       # infix
    | SYMBOL value                               # prefix
    ;

operator : SYMBOL | OPERATOR '(' (name '.')? op=(SYMBOL | '=' | '<>' | '<' | '<=' | '>' | '>=') ')' ;

primary
    : NUMBER                                                                    # number
    | string                                                                    # stringConstant
    | (TRUE | FALSE | NULL | DEFAULT)                                           # keywordConstant
    | PARAMETER                                                                 # parameter
    | INTERVAL string unit=(YEAR | MONTH | DAY | HOUR | MINUTE | SECOND)        # intervalConstant
    | constantType string                                                       # typedConstant
    | (CURRENT_DATE | CURRENT_TIME | CURRENT_TIMESTAMP | LOCALTIME | LOCALTIMESTAMP | CURRENT_USER | CURRENT_ROLE
        | SESSION_USER | USER | CURRENT_CATALOG | CURRENT_SCHEMA ('(' ')')?)    # sessionValue
    | CASE operand=expression? (WHEN when+=expression THEN then+=expression)+
        (ELSE otherwise=expression)? END                                        # case
    | CAST '(' expression AS typeName ')'                                       # cast
    | EXTRACT '(' (label | string) FROM expression ')'                          # extract
    | POSITION '(' value IN value ')'                                           # position
    | SUBSTRING '(' expression (FROM from=expression (FOR length=expression)?
        | FOR length=expression | (',' expression)+) ')'                        # substring
    | OVERLAY '(' expression PLACING expression FROM expression (FOR expression)? ')'  # overlay
    | TRIM '(' (BOTH | LEADING | TRAILING)? (FROM expressions | characters=expression (FROM expressions
        | ',' expressions)?) ')'                                                # trim
    | (EXISTS | ARRAY) '(' query ')'                                            # testedQuery
    | '(' query ')'                                                             # scalarQuery
    | ARRAY '[' expressions? ']'                                                # array
    | ROW '(' expressions ')'                                                   # row
    | '(' expressions ')' ('.' label)?                                          # parenthesized
    | (qualifiedName | LEFT | RIGHT) '(' ('*' | (ALL | DISTINCT)? arguments orderBy?)? ')'
        (WITHIN GROUP '(' within=orderBy ')')?
        (FILTER '(' WHERE expression ')')?
        (OVER (window | name))?                                                 # functionCall
    | qualifiedName ('.' star='*')?                                             # columnReference
    ;

constantType : DOUBLE PRECISION | (TIMESTAMP | TIME) (WITH | WITHOUT) TIME ZONE | name ;

typeName
    : (DOUBLE PRECISION | (CHARACTER | CHAR) VARYING | qualifiedName) ('(' NUMBER (',' NUMBER)? ')')?
        ((WITH | WITHOUT) TIME ZONE)? (array='[' ']')?
    ;

string : STRING | ESCAPE_STRING | DOLLAR_STRING ;

nameList : '(' name (',' name)* ')' ;

qualifiedName : name ('.' label)* ;

name : IDENTIFIER | QUOTED_IDENTIFIER | unreserved ;

label : name | reserved ;

reserved
    : ALL | AND | ANY | ARRAY | AS | ASC | BOTH | CASE | CAST | CHECK | COLLATE | CONSTRAINT | CREATE | CROSS
    | CURRENT_CATALOG | CURRENT_DATE | CURRENT_ROLE | CURRENT_SCHEMA | CURRENT_TIME | CURRENT_TIMESTAMP
    | CURRENT_USER | DEFAULT | DESC | DISTINCT | ELSE | END | EXCEPT | FALSE | FETCH | FOR | FOREIGN | FROM | FULL
    | GROUP | HAVING | ILIKE | IN | INNER | INTERSECT | INTO | IS | ISNULL | JOIN | LATERAL | LEADING | LEFT
    | LIKE | LIMIT | LOCALTIME | LOCALTIMESTAMP | NATURAL | NOT | NOTNULL | NULL | OFFSET | ON | ONLY | OR | ORDER
    | OUTER | OVERLAPS | PLACING | PRIMARY | REFERENCES | RETURNING | RIGHT | SELECT | SESSION_USER | SIMILAR
    | SOME | SYMMETRIC | TABLE | TABLESAMPLE | THEN | TO | TRAILING | TRUE | UNION | UNIQUE | USER | USING | WHEN
    | WHERE | WINDOW | WITH
    ;

unreserved
    : ABORT | APPEND | AT | BEGIN | BETWEEN | BY | CASCADE | CHAR | CHARACTER | CHARACTERISTICS | CLOSE | COMMIT
    | COMMITTED | CUBE | CURRENT | DAY | DEALLOCATE | DELETE | DESCRIBE | DESCRIPTOR | DISCARD | DOUBLE | DROP
    | EMIT | ESCAPE | EXISTS | EXPLAIN | EXTRACT | FILTER | FIRST | FLUSH | FOLLOWING | GROUPING | GROUPS | HOUR
    | IF | INSERT | INTERVAL | ISOLATION | KEY | LAST | LEVEL | LOCAL | MATERIALIZED | MINUTE | MONTH | NEXT
    | NULLS | OF | OPERATOR | ORDINALITY | OVER | OVERLAY | PARTITION | POSITION | PRECEDING | PRECISION | PREPARE
    | RANGE | READ | RECURSIVE | REPEATABLE | REPLACE | RESET | RESTRICT | ROLLBACK | ROLLUP | ROW | ROWS | SECOND
    | SERIALIZABLE | SESSION | SET | SETS | SHOW | SINK | SINKS | SOURCE | SOURCES | START | SUBSCRIBE | SUBSTRING
    | SYSTEM_TIME | TABLES | TIES | TIME | TIMESTAMP | TOPIC | TOPICS | TRANSACTION | TRIM | TRUNCATE | UNBOUNDED
    | UNCOMMITTED | UNKNOWN | UPDATE | VALUES | VARYING | VIEW | VIEWS | WATERMARK | WITHIN | WITHOUT | WORK
    | COPY | CURSOR | DECLARE | EXECUTE | HOLD | MOVE | RELEASE | SAVEPOINT | UNLISTEN
    | WRITE | YEAR | ZONE | ADD | ALTER | REFRESH | PAUSE | RENAME | RESUME | CONCURRENTLY | CONFLICT | DO | INDEX | NOTHING
    ;

// Keywords

CONCURRENTLY : 'CONCURRENTLY'; CONFLICT : 'CONFLICT'; DO : 'DO'; INDEX : 'INDEX'; NOTHING : 'NOTHING';
ADD : 'ADD'; ALTER : 'ALTER'; REFRESH : 'REFRESH'; PAUSE : 'PAUSE'; RENAME : 'RENAME'; RESUME : 'RESUME';
COPY : 'COPY'; CURSOR : 'CURSOR'; DECLARE : 'DECLARE'; EXECUTE : 'EXECUTE'; HOLD : 'HOLD'; MOVE : 'MOVE';
RELEASE : 'RELEASE'; SAVEPOINT : 'SAVEPOINT';
ABORT : 'ABORT'; ALL : 'ALL'; AND : 'AND'; ANY : 'ANY'; APPEND : 'APPEND'; ARRAY : 'ARRAY'; AS : 'AS'; ASC : 'ASC';
AT : 'AT'; BEGIN : 'BEGIN'; BETWEEN : 'BETWEEN'; BOTH : 'BOTH'; BY : 'BY'; CASCADE : 'CASCADE'; CASE : 'CASE';
CAST : 'CAST'; CHAR : 'CHAR'; CHARACTER : 'CHARACTER'; CHARACTERISTICS : 'CHARACTERISTICS'; CHECK : 'CHECK';
CLOSE : 'CLOSE'; COLLATE : 'COLLATE'; COMMIT : 'COMMIT'; COMMITTED : 'COMMITTED'; CONSTRAINT : 'CONSTRAINT';
CREATE : 'CREATE'; CROSS : 'CROSS'; CUBE : 'CUBE'; CURRENT : 'CURRENT'; CURRENT_CATALOG : 'CURRENT_CATALOG';
CURRENT_DATE : 'CURRENT_DATE'; CURRENT_ROLE : 'CURRENT_ROLE'; CURRENT_SCHEMA : 'CURRENT_SCHEMA';
CURRENT_TIME : 'CURRENT_TIME'; CURRENT_TIMESTAMP : 'CURRENT_TIMESTAMP'; CURRENT_USER : 'CURRENT_USER'; DAY : 'DAY';
DEALLOCATE : 'DEALLOCATE'; DEFAULT : 'DEFAULT'; DELETE : 'DELETE'; DESC : 'DESC'; DESCRIBE : 'DESCRIBE';
DESCRIPTOR : 'DESCRIPTOR'; DISCARD : 'DISCARD'; DISTINCT : 'DISTINCT'; DOUBLE : 'DOUBLE'; DROP : 'DROP';
ELSE : 'ELSE'; EMIT : 'EMIT'; END : 'END'; ESCAPE : 'ESCAPE'; EXCEPT : 'EXCEPT'; EXISTS : 'EXISTS';
EXPLAIN : 'EXPLAIN'; EXTRACT : 'EXTRACT'; FALSE : 'FALSE'; FETCH : 'FETCH'; FILTER : 'FILTER'; FIRST : 'FIRST';
FLUSH : 'FLUSH'; FOLLOWING : 'FOLLOWING'; FOR : 'FOR'; FOREIGN : 'FOREIGN'; FROM : 'FROM'; FULL : 'FULL';
GROUP : 'GROUP'; GROUPING : 'GROUPING'; GROUPS : 'GROUPS'; HAVING : 'HAVING'; HOUR : 'HOUR'; IF : 'IF';
ILIKE : 'ILIKE'; IN : 'IN'; INNER : 'INNER'; INSERT : 'INSERT'; INTERSECT : 'INTERSECT'; INTERVAL : 'INTERVAL';
INTO : 'INTO'; IS : 'IS'; ISNULL : 'ISNULL'; ISOLATION : 'ISOLATION'; JOIN : 'JOIN'; KEY : 'KEY'; LAST : 'LAST';
LATERAL : 'LATERAL'; LEADING : 'LEADING'; LEFT : 'LEFT'; LEVEL : 'LEVEL'; LIKE : 'LIKE'; LIMIT : 'LIMIT';
LOCAL : 'LOCAL'; LOCALTIME : 'LOCALTIME'; LOCALTIMESTAMP : 'LOCALTIMESTAMP'; MATERIALIZED : 'MATERIALIZED';
MINUTE : 'MINUTE'; MONTH : 'MONTH'; NATURAL : 'NATURAL'; NEXT : 'NEXT'; NOT : 'NOT'; NOTNULL : 'NOTNULL';
NULL : 'NULL'; NULLS : 'NULLS'; OF : 'OF'; OFFSET : 'OFFSET'; ON : 'ON'; ONLY : 'ONLY'; OPERATOR : 'OPERATOR';
OR : 'OR'; ORDER : 'ORDER'; ORDINALITY : 'ORDINALITY'; OUTER : 'OUTER'; OVER : 'OVER'; OVERLAPS : 'OVERLAPS';
OVERLAY : 'OVERLAY'; PARTITION : 'PARTITION'; PLACING : 'PLACING'; POSITION : 'POSITION'; PRECEDING : 'PRECEDING';
PRECISION : 'PRECISION'; PREPARE : 'PREPARE'; PRIMARY : 'PRIMARY'; RANGE : 'RANGE'; READ : 'READ';
RECURSIVE : 'RECURSIVE'; REFERENCES : 'REFERENCES'; REPEATABLE : 'REPEATABLE'; REPLACE : 'REPLACE'; RESET : 'RESET';
RESTRICT : 'RESTRICT'; RETURNING : 'RETURNING'; RIGHT : 'RIGHT'; ROLLBACK : 'ROLLBACK'; ROLLUP : 'ROLLUP';
ROW : 'ROW'; ROWS : 'ROWS'; SECOND : 'SECOND'; SELECT : 'SELECT'; SERIALIZABLE : 'SERIALIZABLE'; SESSION : 'SESSION';
SESSION_USER : 'SESSION_USER'; SET : 'SET'; SETS : 'SETS'; SHOW : 'SHOW'; SIMILAR : 'SIMILAR'; SINK : 'SINK';
SINKS : 'SINKS'; SOME : 'SOME'; SOURCE : 'SOURCE'; SOURCES : 'SOURCES'; START : 'START'; SUBSCRIBE : 'SUBSCRIBE';
SUBSTRING : 'SUBSTRING'; SYMMETRIC : 'SYMMETRIC'; SYSTEM_TIME : 'SYSTEM_TIME'; TABLE : 'TABLE'; TABLES : 'TABLES';
TIES : 'TIES';
TABLESAMPLE : 'TABLESAMPLE'; THEN : 'THEN'; TIME : 'TIME'; TIMESTAMP : 'TIMESTAMP'; TO : 'TO'; TOPIC : 'TOPIC';
TOPICS : 'TOPICS'; TRAILING : 'TRAILING'; TRANSACTION : 'TRANSACTION'; TRIM : 'TRIM'; TRUE : 'TRUE';
TRUNCATE : 'TRUNCATE'; UNBOUNDED : 'UNBOUNDED'; UNCOMMITTED : 'UNCOMMITTED'; UNION : 'UNION'; UNIQUE : 'UNIQUE';
UNKNOWN : 'UNKNOWN'; UNLISTEN : 'UNLISTEN'; UPDATE : 'UPDATE'; USER : 'USER'; USING : 'USING'; VALUES : 'VALUES'; VARYING : 'VARYING';
VIEW : 'VIEW'; VIEWS : 'VIEWS'; WATERMARK : 'WATERMARK'; WHEN : 'WHEN'; WHERE : 'WHERE'; WINDOW : 'WINDOW';
WITH : 'WITH'; WITHIN : 'WITHIN'; WITHOUT : 'WITHOUT'; WORK : 'WORK'; WRITE : 'WRITE'; YEAR : 'YEAR'; ZONE : 'ZONE';

// Other tokens

SYMBOL
    : '||' | '->' | '->>' | '#>' | '#>>' | '#-' | '@>' | '<@' | '?' | '?|' | '?&' | '&&' | '&' | '|' | '#' | '<<' | '>>'
    | '~' | '~*' | '!~' | '!~*' | '~~' | '~~*' | '!~~' | '!~~*' | '^@' | '@' | '|/' | '||/' | '@?' | '@@'
    ;
SEMICOLON : ';' ;
NUMBER : ([0-9]+ ('.' [0-9]*)? | '.' [0-9]+) ('E' [+-]? [0-9]+)? ;
// Keeps 0x10 and 1_000 from being read as a number with an alias.
MALFORMED_NUMBER : NUMBER LETTER ;
PARAMETER : '$' [0-9]+ ;
STRING : '\'' (~'\'' | '\'\'')* '\'' ;
ESCAPE_STRING : 'E\'' (~['\\] | '\'\'' | '\\' .)* '\'' ;
DOLLAR_STRING : '$' ([A-Z_] [A-Z_0-9]*)? '$' { finishDollarString(); } ;
IDENTIFIER : LETTER (LETTER | [0-9$])* ;
QUOTED_IDENTIFIER : '"' (~'"' | '""')+ '"' ;
LINE_COMMENT : '--' ~[\r\n]* -> skip ;
BLOCK_COMMENT : '/*' { finishComment(); } ;
SPACE : [ \t\r\n\f]+ -> skip ;
UNTERMINATED : ['"] ;
UNEXPECTED : . ;

fragment LETTER options { caseInsensitive = false; } : [A-Za-z_\u0080-\u{10FFFF}] ;
