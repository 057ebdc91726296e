package io.millrace.jdbc.driver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactedUrlTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        jdbc:oracle:thin:shop/canary@db:1521/XE                   | jdbc:oracle:thin:@db:1521/XE
        jdbc:oracle:thin:shop/"ca@n;a=ry"@//db:1521/XE            | jdbc:oracle:thin:@//db:1521/XE
        jdbc:oracle:oci:shop/can@ary@db                           | jdbc:oracle:oci:@db
        jdbc:oracle:thin:shop/can;a=ry@db                         | jdbc:oracle:thin:
        jdbc:oracle:thin:shop/canary                              | jdbc:oracle:thin:
        jdbc:oracle:thin:@db:1521:XE                              | jdbc:oracle:thin:@db:1521:XE
        jdbc:mysql://shop:can/a?ry@db:3306/shop                   | jdbc:mysql://db:3306/shop
        jdbc:mysql://shop:can?a=ry@db:3306/shop                   | jdbc:mysql://
        jdbc:mysql://(host=db,password=canary)/shop               | jdbc:mysql://
        jdbc:mysql://address=(host=db)(password=canary)/shop      | jdbc:mysql://
        jdbc:mariadb://db:3306/shop?user=a&password=can@ary       | jdbc:mariadb://db:3306/shop
        jdbc:mariadb:sequential://a:3306,b:3306/shop              | jdbc:mariadb:sequential://a:3306,b:3306/shop
        jdbc:sqlserver://db:1433;user=a@b;password=canary         | jdbc:sqlserver://db:1433
        jdbc:db2://db:50000/shop:password=canary;                 | jdbc:db2://db:50000/shop
        jdbc:teradata://db/PASSWORD=canary,USER=shop              | jdbc:teradata://db
        jdbc:sqlite:/var/lib/shop.db                              | jdbc:sqlite:/var/lib/shop.db
        """)
    void credentialsAreRemovedFromTheUrl(String url, String redacted) {
        Endpoint endpoint = new Endpoint("connection.url", url, "", "");
        assertThat(endpoint.redactedUrl()).isEqualTo(redacted);
    }
}
